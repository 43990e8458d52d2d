/** The zone and region labels of PersistentVolumes. */
package io.trireme.scheduler.plugins.volumezone;
