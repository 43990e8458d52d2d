/**
 * A cluster's life in memory: the plans and the checker of {@code trireme chaos life}, run against
 * the product's own code in virtual time. {@code docs/development/testing.md} says which parts are
 * models. These classes work only in a test with the extension {@code Simulated}.
 */
package io.trireme.deploy.life;
