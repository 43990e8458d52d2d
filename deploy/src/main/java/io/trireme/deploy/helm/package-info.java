/**
 * The rendering of charts by the user's {@code helm}, on the command's machine. Helm gets no
 * credentials and changes nothing: the servers apply its output as an add-on.
 */
package io.trireme.deploy.helm;
