/**
 * The rotation of the CAs and of the service account key, as two operations, and that of the
 * recovery key. The actions run on the operations' threads.
 *
 * <ul>
 *   <li>All servers trust a key before any signs with it, and sign with it before any drops the
 *       old.
 *   <li>New keys are in the off-site archive before they sign, unless the operator waives that.
 *   <li>Nodes see a stage only once all servers have reached it.
 *   <li>The store holds the new private keys only sealed, each time for a key in one pki-dir.
 *   <li>The finish needs nothing but the shared secrets, so a server may join or be restored
 *       before.
 * </ul>
 */
package io.trireme.operations.rotation;
