/**
 * The ResourceQuota controller: copies the limits to the status and recalculates usage. The API
 * server charges each write in the write's own transaction. This controller releases the usage of
 * deleted objects and terminated pods, and corrects any drift at least every five minutes. Both use
 * {@code io.trireme.api.quota}.
 *
 * <p>Usage calculated from stale caches could be too low and allow overuse. So a result below the
 * recorded usage is recalculated once the caches have reached the quota's revision, and a
 * concurrent charge makes the write fail with a conflict.
 */
package io.trireme.controllers.resourcequota;
