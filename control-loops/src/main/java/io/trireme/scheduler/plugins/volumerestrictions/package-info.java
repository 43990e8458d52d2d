/** Volumes that pods cannot share: ReadWriteOncePod claims, and disks named in a pod's spec. */
package io.trireme.scheduler.plugins.volumerestrictions;
