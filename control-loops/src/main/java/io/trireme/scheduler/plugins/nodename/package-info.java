/** The NodeName plugin. */
package io.trireme.scheduler.plugins.nodename;
