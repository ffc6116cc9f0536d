// Package system tests real placed processes on real stores. Simulated users place tiles while a test kills processes, cuts the network
// or stops the store. Then the test checks the invariants I1 to I11 of ARCHITECTURE.md. Begin reading at kill_test.go, then faults_test.go.
//
// # The fault campaign
//
// TestFaults runs the scenarios in faults_*_test.go. Most use three nodes on Cassandra. One run of a scenario is called a trial.
// A scenario calls trial.begin, records each fault that it injects with trial.fault, and calls trial.finish. To add one, copy killedNode and
// list it in processScenarios. finish checks that:
//
//   - every user can place again;
//   - the boards of all nodes and clients equal a replay of the journals;
//   - the journals hold every accepted placement once and no refused one, and obey the cooldown;
//   - `placed ctl verify` finds nothing;
//   - the history of each user and each polled tile is linearizable, allowing for stale reads.
//
// The fault table (table_test.go) makes one scenario for each kind of machine and each fault. It also checks I10.
// A new fault of a single machine belongs there.
// Overloads that all machines share are in table_shared_test.go, and their judge checks I11.
//
// All tests here have the build tag integration. `make test-processes` runs the short scenarios.
// `make system-test` runs all, in the parts that docs/contributing/long-tests.md lists.
// The table, and the network and edge scenarios need root on Linux. PLACED_SYSTEM_SEED repeats the users' random choices, but not the timing.
// TEST_CASSANDRA names a running Cassandra to use instead of starting the shared one.
//
// TestMutants (`make system-mutants`) proves that the campaign can fail. It breaks one rule of placed at a time, and expects a scenario
// to report the violated invariant.
//
// # The load
//
// A storm is a group of users and of sessions that mirror the board. It shares the ledger of answers, the comparison of mirrors and the
// stalled readers with bench (see bench/load). It has its own users: they call Session.Place like a real bot, so each fault also tests
// the client's retries. bench calls Session.PlaceAs and retries by itself, because it must count every copy that it sends.
package system
