package planner

import (
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/participants"
)

// addressInput begins the name of an input for one of the couple's addresses. Its number follows.
const addressInput = "address"

// coupleInputs is the least number of inputs for addresses.
const coupleInputs = 4

func (*Handler) coupleForm(v *site.Visit, x *weddingView) (templ.Component, error) {
	couple, err := v.Participants.Couple(v.Context(), op.Wedding{ID: x.ID})
	addresses := couple.Addresses
	return coupleDialog(x, append(addresses, make([]string, max(coupleInputs-len(addresses), 1))...)), plainProblem(err)
}

func (*Handler) saveCouple(v *site.Visit, x *weddingView) (templ.Component, error) {
	var addresses, inputs []string
	for i := 0; v.PostForm.Has(addressInput + strconv.Itoa(i)); i++ {
		name := addressInput + strconv.Itoa(i)
		if text := strings.TrimSpace(v.PostFormValue(name)); text != "" && !slices.Contains(addresses, text) {
			addresses, inputs = append(addresses, text), append(inputs, name)
		}
	}
	_, err := v.Participants.PutCouple(v.Context(), op.ForWedding(x.ID, participants.CoupleAddresses{Addresses: addresses}))
	if err == nil {
		return site.AsNotice{Component: site.Done("The couple’s addresses are saved.")}, nil
	}
	p := problem.Of(addressProblem(err))
	for i, name := range inputs {
		if len(p.Errors) == 1 && p.Errors[0].Field == "addresses["+strconv.Itoa(i)+"]" {
			return nil, site.WrongField(p.Code, name, p.Errors[0].Reason)
		}
	}
	return nil, p
}
