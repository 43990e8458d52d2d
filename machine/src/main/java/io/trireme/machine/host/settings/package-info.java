/** The restarts of a change of cluster settings, which run in the machine's own process. */
package io.trireme.machine.host.settings;
