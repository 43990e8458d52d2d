/**
 * Authorization for the etcd API: users, roles and permissions, as in etcd.
 *
 * <p>Pure: no threads, clock, randomness or I/O, so every member reaches the same decision.
 * Permissions cover keys and ranges; adjacent or overlapping ranges are merged. The role {@value
 * io.trireme.store.auth.AuthView#ROOT} permits everything.
 *
 * <p>Password hashing and tokens belong to {@code store.etcd}, and {@code store.core} stores users
 * and roles. In-process callers of the store are not checked.
 */
package io.trireme.store.auth;
