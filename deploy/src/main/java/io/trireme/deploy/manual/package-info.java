/** The help, the manual page and zsh completion, from picocli's model and two text resources. */
package io.trireme.deploy.manual;
