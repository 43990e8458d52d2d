/**
 * The controller manager. {@link ControllerManager} opens the caches and the controllers, joins the
 * leader election, and runs the controllers while it is the leader. Each controller has its own
 * package, with a pure plan and a thin loop. The elector's thread starts and stops terms; all work
 * runs on the controllers' virtual threads.
 */
package io.trireme.controllers;
