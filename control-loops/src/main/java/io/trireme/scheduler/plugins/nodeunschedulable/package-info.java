/** The NodeUnschedulable plugin. */
package io.trireme.scheduler.plugins.nodeunschedulable;
