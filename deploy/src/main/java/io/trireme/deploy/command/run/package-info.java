/** The commands that run a component in the foreground. */
package io.trireme.deploy.command.run;
