import { createContext, useContext } from '../vendor/preact.js';

export const SessionContext = createContext();

/** The API's session: {node, version, dev, user, allowed: {state, records, changes}, refusal}. */
export const useSession = () => useContext(SessionContext);
