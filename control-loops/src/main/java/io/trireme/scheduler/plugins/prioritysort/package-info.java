/** The PrioritySort plugin. */
package io.trireme.scheduler.plugins.prioritysort;
