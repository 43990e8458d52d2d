/**
 * The console. {@link io.trireme.server.console.ConsolePage} serves the page, whose files are this
 * package's resources and hold no data. {@link io.trireme.server.console.ConsoleProxy} is the
 * listener of {@code trireme console}: it serves the same page on loopback, and forwards the page's
 * reads with a kubeconfig's credentials. Each request runs on a virtual thread.
 */
package io.trireme.server.console;
