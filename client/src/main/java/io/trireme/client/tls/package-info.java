/**
 * Builds TLS contexts from PEM files with the JDK alone. It has no threads or state. Files are read
 * once, on the caller's thread, so the caller must reload them after a certificate renewal.
 */
package io.trireme.client.tls;
