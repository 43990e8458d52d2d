/** The number of volumes that a CSI driver can attach to a node, as its CSINode reports it. */
package io.trireme.scheduler.plugins.nodevolumelimits;
