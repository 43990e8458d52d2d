/**
 * The routes of {@code trireme store member} and {@code store move-leader}. They run on the
 * request's thread, and the store decides whether a change is safe.
 */
package io.trireme.operations.members;
