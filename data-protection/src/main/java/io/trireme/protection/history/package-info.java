/**
 * The history of API objects, revert and undelete. All read the past only through {@link
 * io.trireme.protection.archive.ChangeHistory}.
 *
 * <p>{@link io.trireme.protection.history.HistoryRoutes} run in the server, on the request's
 * thread, and only read. {@link io.trireme.protection.history.Undelete} runs in the command and
 * writes through the API as the caller. It keeps no state: each run compares the plan with the live
 * objects.
 */
package io.trireme.protection.history;
