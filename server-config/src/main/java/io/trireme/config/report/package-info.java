/**
 * The interface through which features contribute to the cluster's status, so that the status
 * depends on none of them. It has no threads and no state.
 */
package io.trireme.config.report;
