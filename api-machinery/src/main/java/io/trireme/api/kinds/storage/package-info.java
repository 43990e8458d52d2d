/**
 * PersistentVolumes, PersistentVolumeClaims and the kinds of storage.k8s.io, and the volume sources
 * that they share with pods' inline volumes.
 */
package io.trireme.api.kinds.storage;
