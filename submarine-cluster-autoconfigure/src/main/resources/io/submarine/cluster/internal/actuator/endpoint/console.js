/**
 * Defines the custom element <cluster-console>, which is the web console for the "cluster" Actuator endpoint.
 *
 * The modules are served below the endpoint's path. That path is known only from this script's own URL, so the import is dynamic.
 */

const { origin, pathname } = new URL(import.meta.url);
const { ClusterConsole } = await import(`${origin}${pathname.replace(/\/$/, '')}/console/app.js`);

customElements.define('cluster-console', ClusterConsole);
