/**
 * Rolling upgrades from the last release, with real processes of both builds. The tests are tagged
 * {@code upgrade} and run nightly, since they first build that release.
 */
package io.trireme.chaostests.upgrade;
