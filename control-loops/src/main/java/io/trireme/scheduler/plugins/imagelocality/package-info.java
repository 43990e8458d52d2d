/** The ImageLocality plugin. */
package io.trireme.scheduler.plugins.imagelocality;
