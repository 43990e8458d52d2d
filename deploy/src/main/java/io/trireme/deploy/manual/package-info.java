/** Pure functions from picocli's model of the commands to a manual page and zsh completion. */
package io.trireme.deploy.manual;
