// What the ACLs allow the user, so that a page offers only the changes that can succeed.
import { createContext, html, useContext } from '../vendor/preact.js';
import { useApi } from './api.js';
import { useSession } from './session.js';

const OperationsContext = createContext();

/** Gives its children the operations on a `topic`, on a `group`, or with neither on the cluster. */
export function Operations({ topic, group, children }) {
  const { allowed } = useSession();
  const view = useApi(allowed.changes ? 'operations' : null, { topic, group }, { everyMs: 5000, slowestMs: 30_000 });
  return html`<${OperationsContext.Provider} value=${view}>${children}<//>`;
}

/** The operations of the nearest `Operations`; undefined until they are known. */
export const useOperations = () => useContext(OperationsContext).data?.operations;

/** Returns whether the ACLs allow the operation in `needs`, such as DELETE. It is true if the cluster cannot tell. */
export function useOffers(needs) {
  const { allowed } = useSession();
  const view = useContext(OperationsContext);
  return allowed.changes && (!needs || Boolean(view.data ? view.data.operations.includes(needs) : view.error));
}
