/**
 * Reads the configuration file and {@code --key=value} overrides, validates them, and produces the
 * immutable records that constructors take. An unknown key is an error. Pure apart from reading the
 * file.
 */
package io.trireme.config;
