package io.trireme.deploy.life.runtime;

/** Code that runs on a simulated thread. */
public interface Work {
    void run() throws Exception;
}
