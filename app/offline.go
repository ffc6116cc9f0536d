package app

import (
	"context"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/groups"
	"github.com/placed-board/placed/services/people/networks"
)

// Offline has the services that moderate a board which no node serves. A restore uses them.
type Offline struct {
	People     *people.Service
	Networks   *networks.Service
	Groups     *groups.Service
	Moderation *moderation.Service
}

// OpenOffline starts those services. They carry out no bulk action until the caller asks for that.
func OpenOffline(ctx context.Context, cfg Config) (*Offline, error) {
	s := &Services{Workers: worker.NewGroup(cfg.Log, nil)}
	var err error
	s.People, err = people.Open(ctx, s.peopleConfig(&cfg))
	if err != nil {
		return nil, err
	}
	s.Networks = networks.Open(ctx, networks.Config{Store: cfg.Store, Workers: s.Workers, Log: cfg.Log})
	groupsConfig := s.groupsConfig(&cfg)
	groupsConfig.Restoring = true
	s.Groups = groups.Open(groupsConfig)
	return &Offline{People: s.People, Networks: s.Networks, Groups: s.Groups, Moderation: s.newModeration(&cfg)}, nil
}

// Close stops the services.
func (o *Offline) Close() {
	o.Groups.Close()
	o.Networks.Close()
	o.People.Close()
}
