/** The commands that change a running cluster. */
package io.trireme.deploy.command.change;
