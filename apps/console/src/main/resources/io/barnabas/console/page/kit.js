// Re-exports the components and core functions, so that a page needs only this import.
export { html, useCallback, useEffect, useMemo, useRef, useState } from './vendor/preact.js';

export { ApiError, get, getFile, saveFile, send, useApi } from './core/api.js';
export { big, format, ungrouped } from './core/format.js';
export { Operations, useOffers, useOperations } from './core/operations.js';
export { href, navigate, useQuery } from './core/router.js';
export { createStore } from './core/store.js';
export { useSession } from './core/session.js';

export * from './components/chart.js';
export * from './components/controls.js';
export * from './components/dialog.js';
export * from './components/findings.js';
export * from './components/icon.js';
export * from './components/layout.js';
export * from './components/loaded.js';
export * from './components/name.js';
export * from './components/table.js';
export * from './components/text.js';
export * from './components/timeline.js';
export * from './components/toast.js';
