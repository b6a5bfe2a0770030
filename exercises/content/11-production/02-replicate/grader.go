//go:build exercise

package main

import "github.com/ramaworkshop/ramaworkshop/exercises/grade"

func Grade(t *grade.T) {
	p := inspect(t)
	if !p.replicated() || !p.complete() {
		return
	}
	if !p.check("alice has a profile", func() (code, why string) {
		if p.aliceSince().IsZero() {
			return "no-alice", "The app is replicated, but alice has no profile yet. Run:" + signUp
		}
		return "", ""
	}) {
		return
	}
	t.Check("you know when an append is acknowledged", func(k *grade.C) {
		k.Choose("Acknowledged", Acknowledged, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The app is replicated. To finish, answer the question in your file by setting Acknowledged."},
			{Name: "LeaderOnly", Text: LeaderOnly, Code: "leader-only",
				Why: "If only the leader had the record and then lost its disk, an acknowledged record would be lost."},
			{Name: "TwoReplicas", Text: TwoReplicas},
			{Name: "AllReplicas", Text: AllReplicas, Code: "all-replicas",
				Why: "If the leader waited for all replicas, the failure of any one node would block every append."},
		})
	})
}
