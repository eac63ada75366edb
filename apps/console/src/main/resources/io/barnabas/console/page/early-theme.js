// Runs before the first paint, which modules do not, so that the wrong theme never flashes.
try {
  document.documentElement.dataset.theme = localStorage.getItem('barnabas.theme') ?? 'system';
} catch {
  // If the browser blocks local storage, use the system's theme.
  document.documentElement.dataset.theme = 'system';
}
