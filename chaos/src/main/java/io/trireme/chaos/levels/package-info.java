/** The scenarios that prove the levels of high availability. {@code Scenarios} lists them. */
package io.trireme.chaos.levels;
