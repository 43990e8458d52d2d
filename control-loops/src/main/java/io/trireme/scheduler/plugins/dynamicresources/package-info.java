/** The guard for pods with resource claims, which Trireme does not allocate. */
package io.trireme.scheduler.plugins.dynamicresources;
