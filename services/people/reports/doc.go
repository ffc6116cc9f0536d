// Package reports keeps what players report about tiles and groups, until the staff closes it.
// It stores the reports as events in the journal of package people.
//
// The staff sees reports about the same thing as one report. What one player has sent is a part of that report.
// The parts are kept, so that a removal can hide those of its users, and its undo can bring them back.
// A report is waiting if it is open and has a part that no removal hides. A closed report is also called handled.
//
// Begin with Service.Add, then read State.
package reports
