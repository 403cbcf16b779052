/** What applications and commands exchange in order to serve a group over HTTP. */
package dev.lockstep.cli.web;
