/**
 * The tables that {@code kubectl get} prints: each kind's columns and cells, as Kubernetes computes
 * them. Pure; the current time, for ages, is passed in.
 */
package io.trireme.api.table;
