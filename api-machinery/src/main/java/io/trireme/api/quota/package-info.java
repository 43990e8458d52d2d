/**
 * ResourceQuota usage of objects, and its check against the limits. Pure.
 *
 * <p>The API server charges a write's usage in the transaction that writes the object, so
 * concurrent writers never exceed a quota. The quota controller recounts all objects, which
 * releases the usage of deleted ones.
 */
package io.trireme.api.quota;
