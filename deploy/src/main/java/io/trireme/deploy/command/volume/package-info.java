/** The commands for the data on local volumes. The servers plan and carry out each task. */
package io.trireme.deploy.command.volume;
