/**
 * The credentials of a kubeconfig's user. An exec plugin runs on the thread that asks for them, and
 * other threads wait for its result.
 */
package io.trireme.client.kubeconfig;
