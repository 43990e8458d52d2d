/**
 * The user's {@code helm}, which runs on the command's machine. It gets no credentials, and reaches
 * the cluster only through a proxy that keeps it from deleting data.
 */
package io.trireme.deploy.helm;
