/** The NodePorts plugin. */
package io.trireme.scheduler.plugins.nodeports;
