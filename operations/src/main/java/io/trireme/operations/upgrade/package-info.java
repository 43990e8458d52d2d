/**
 * {@code trireme upgrade apply}, as far as the command and the servers run it. {@code UpgradePlan}
 * and {@code Stragglers} are pure. The machines' part is {@code deploy.host.upgrade}.
 *
 * <ul>
 *   <li>A package is known by its SHA-256, which is in the plan. It never passes through Raft.
 *   <li>The actions' names and arguments, the routes and {@code build.properties} connect two
 *       builds, so later releases must keep them.
 *   <li>The cluster version does not rise while a server may still go back.
 * </ul>
 */
package io.trireme.operations.upgrade;
