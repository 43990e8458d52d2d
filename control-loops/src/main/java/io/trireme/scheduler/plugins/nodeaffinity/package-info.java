/** The NodeAffinity plugin. */
package io.trireme.scheduler.plugins.nodeaffinity;
