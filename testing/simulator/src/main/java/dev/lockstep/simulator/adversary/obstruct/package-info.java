/** Leaders that delay clients as long as they can without breaking a rule (RULES 36, 43). */
package dev.lockstep.simulator.adversary.obstruct;
