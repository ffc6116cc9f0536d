package cassandra

import (
	"cmp"
	"context"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// requestKind describes a request for the metrics.
type requestKind struct {
	op    string
	class store.Class // of the partition that the request is about, or 0
}

// purposeOfClass names what each class of partitions holds.
var purposeOfClass = map[store.Class]string{
	store.ClassShard:       "shards",
	store.ClassBlock:       "blocks",
	store.ClassSettings:    "settings",
	store.ClassPeople:      "people",
	store.ClassCheckpoints: "checkpoints",
	store.ClassBanIndex:    "bans",
	store.ClassClaims:      "names-and-networks",
	store.ClassEvents:      "event-stream",
	store.ClassGroups:      "groups",
	store.ClassNamedUsers:  "named-users",
}

// purposeHealth is the purpose of a request that concerns no partition. Nearly all such requests are probes of hosts,
// write checks, or reads and writes of the roster.
const purposeHealth = "health"

// opProbeHost appears only in the metric by purpose, and not in the metric by outcome. Probes also go to hosts that
// are down, and their failures must raise no alert.
const opProbeHost = "probe_host"

// purpose returns the value of the label purpose: the background worker that makes the request, or else the kind of
// data that the request concerns.
func (k requestKind) purpose(ctx context.Context) string {
	return cmp.Or(worker.Name(ctx), purposeOfClass[k.class], purposeHealth)
}
