/**
 * An in-memory fake API server for tests of code that uses the client. It has no threads or
 * sockets. It is in the main source tree because several modules' tests share it; production code
 * must not use it.
 */
package io.trireme.client.testing;
