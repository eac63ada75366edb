// Runs before the first paint, which modules do not, so that the wrong theme never flashes.
try {
  document.documentElement.dataset.theme = localStorage.getItem('barnabas.theme') ?? 'system';
} catch {
  // A browser that blocks storage follows the system.
  document.documentElement.dataset.theme = 'system';
}
