/**
 * Creates the PersistentVolumeClaims for pods' generic ephemeral volumes (KEP-1698). The pod owns
 * its claim, so the garbage collector deletes it. The queue is keyed by pod, and its workers run
 * only on the leader.
 */
package io.trireme.controllers.ephemeralvolume;
