/** What the tests of all modules share. It depends on no other module. */
package dev.lockstep.testsupport;
