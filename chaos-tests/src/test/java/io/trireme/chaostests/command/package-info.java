/** Tests of {@code trireme chaos} itself, run as a user runs it. */
package io.trireme.chaostests.command;
