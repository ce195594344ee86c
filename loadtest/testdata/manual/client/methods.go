package example

import (
	"context"
	"io"
	"iter"
	"net/http"
	"net/url"
	"time"

	. "github.com/wedsync/wedsync/edge/client"
)

// The manual promises all methods of the client library.

var _ interface {
	AcceptProposal(ctx context.Context, wedding, fact, value string) (PatchedWedding, error)
	AllContacts(ctx context.Context, q ContactQuery) iter.Seq2[Contact, error]
	AllWeddings(ctx context.Context, q WeddingQuery) iter.Seq2[ListedWedding, error]
	AskAgain(ctx context.Context, wedding, participant string) (r Recipient, err error)
	ChangeContact(ctx context.Context, id string, change ContactChange) (stored Contact, err error)
	ChangeFacts(ctx context.Context, id string, facts map[string]any, o PatchOptions) (PatchedWedding, error)
	ChangeItem(ctx context.Context, wedding, id string, fields map[string]any, o PatchOptions) (ChangedSchedule, error)
	ClearFacts(ctx context.Context, id string, facts []string, o PatchOptions) (PatchedWedding, error)
	Confirm(ctx context.Context, wedding, recipient string, a PhoneAnswer) (r Recipient, err error)
	Contact(ctx context.Context, id string) (contact Contact, err error)
	Contacts(ctx context.Context, q ContactQuery) (page ContactPage, err error)
	CreateContact(ctx context.Context, contact Contact) (stored Contact, err error)
	DeleteWedding(ctx context.Context, wedding string) error
	DismissConflict(ctx context.Context, wedding, fact string) error
	Do(ctx context.Context, method, path string, query url.Values, in any, header ...string) (*http.Response, error)
	EditItems(ctx context.Context, wedding string, items map[string]*Item, o PatchOptions) (ChangedSchedule, error)
	Item(ctx context.Context, wedding, id string) (Item, error)
	MergeWedding(ctx context.Context, wedding, duplicate string) error
	NoteTold(ctx context.Context, wedding, recipient string) error
	Operations() Operations
	Participants(ctx context.Context, wedding string) ([]Participant, error)
	PatchWedding(ctx context.Context, id string, changes WeddingChanges, o PatchOptions) (w PatchedWedding, err error)
	Position(ctx context.Context, channel string) (Position, error)
	Preflight(ctx context.Context, days int) (p Preflight, err error)
	Progress(ctx context.Context, id string, wait time.Duration) (p Published, err error)
	Publish(ctx context.Context, e Event) (p Published, err error)
	PublishAll(ctx context.Context, events []Event) ([]Result, error)
	PublishPreflight(ctx context.Context, days int) (p PublishedPreflight, err error)
	ReadRemarks(ctx context.Context, wedding string, which RemarkSelection) error
	Recipients(ctx context.Context, wedding string) (all Recipients, err error)
	Remarks(ctx context.Context, wedding string) ([]Remark, error)
	RemoveContact(ctx context.Context, id string) error
	RemoveItem(ctx context.Context, wedding, id string, o PatchOptions) (ChangedSchedule, error)
	RemoveParticipant(ctx context.Context, wedding, id string) error
	RemoveParticipantWith(ctx context.Context, wedding, id string, o ParticipantOptions) error
	ReviewWedding(ctx context.Context, id string) (bool, error)
	ReviewWeddings(ctx context.Context) (int, error)
	RunLate(ctx context.Context, wedding string, d Delay, o PatchOptions) (ChangedSchedule, error)
	Schedule(ctx context.Context, wedding string) (Schedule, error)
	SetAddress(ctx context.Context, wedding, participant string, a NewAddress) (r Recipient, err error)
	SetItem(ctx context.Context, wedding string, item Item, o PatchOptions) (ChangedSchedule, error)
	SetParticipant(ctx context.Context, wedding string, p Participant) (stored Participant, err error)
	SetParticipantWith(ctx context.Context, wedding string, p Participant, o ParticipantOptions) (stored Participant, err error)
	Twins(ctx context.Context, wedding string) ([]Twin, error)
	UndoConflict(ctx context.Context, wedding, fact, value string) (PatchedWedding, error)
	Wedding(ctx context.Context, id string) (w Wedding, err error)
	WeddingHistory(ctx context.Context, wedding string) ([]FactChange, error)
	Weddings(ctx context.Context, q WeddingQuery) (page WeddingPage, err error)
	WithdrawDecline(ctx context.Context, wedding, recipient string) (r Recipient, err error)
} = (*Client)(nil)

var _ interface {
	AcceptProposal(ctx context.Context, id string, fact string, params *AcceptProposalParams) (result PatchedWedding, err error)
	Actors(ctx context.Context, params *ActorsParams) (result ActorList, err error)
	AddClusterKey(ctx context.Context, body AddClusterKeyInputBody, params *AddClusterKeyParams) (result PageNodeKeys, err error)
	AddDraftItems(ctx context.Context, id string, body ItemSource, params *AddDraftItemsParams) (result FilledDraft, err error)
	ApproveOutboxRemovals(ctx context.Context, body OutboxApproval, params *ApproveOutboxRemovalsParams) (result OutboxApproval, err error)
	AskRecipient(ctx context.Context, id string, row string, params *AskRecipientParams) (result Recipient, err error)
	AssignWedding(ctx context.Context, id string, body AssignInputBody, params *AssignWeddingParams) (result Wedding, err error)
	BackfillIntegration(ctx context.Context, id string, body BackfillInputBody, params *BackfillIntegrationParams) (result Backfilled, err error)
	BackupLog(ctx context.Context, params *BackupLogParams) (result io.ReadCloser, err error)
	ChangeContact(ctx context.Context, id string, body ContactChange, params *ChangeContactParams) (result Contact, err error)
	ChannelEvent(ctx context.Context, body ChannelEvent, params *ChannelEventParams) (result io.ReadCloser, err error)
	CheckConfiguration(ctx context.Context, body CheckInputBody, params *CheckConfigurationParams) (result CheckReport, err error)
	ClusterKeys(ctx context.Context, params *ClusterKeysParams) (result PageNodeKeys, err error)
	ConfirmRecipient(ctx context.Context, id string, row string, body PhoneAnswer, params *ConfirmRecipientParams) (result Recipient, err error)
	CreateChannelConfig(ctx context.Context, body Mapping, params *CreateChannelConfigParams) (result Mapping, err error)
	CreateContact(ctx context.Context, body Contact, params *CreateContactParams) (result Contact, err error)
	CreateIntegration(ctx context.Context, body Integration, params *CreateIntegrationParams) (result Integration, err error)
	CreateKey(ctx context.Context, body Key, params *CreateKeyParams) (result NewKey, err error)
	CreateMapping(ctx context.Context, body Mapping, params *CreateMappingParams) (result Mapping, err error)
	CreatePortalLink(ctx context.Context, body PortalLinkInputBody, params *CreatePortalLinkParams) (result PortalLink, err error)
	CreateSignInLink(ctx context.Context, id string, params *CreateSignInLinkParams) (result SignInLink, err error)
	DeleteChannelConfig(ctx context.Context, id string, params *DeleteChannelConfigParams) error
	DeleteContact(ctx context.Context, id string, params *DeleteContactParams) error
	DeleteDelay(ctx context.Context, id string, params *DeleteDelayParams) (result ChangedSchedule, err error)
	DeleteDraft(ctx context.Context, id string, params *DeleteDraftParams) error
	DeleteEventType(ctx context.Context, name string, params *DeleteEventTypeParams) error
	DeleteIntegration(ctx context.Context, id string, params *DeleteIntegrationParams) error
	DeleteMapping(ctx context.Context, id string, params *DeleteMappingParams) error
	DeleteParticipant(ctx context.Context, id string, participant string, params *DeleteParticipantParams) error
	DeleteScheduleItem(ctx context.Context, id string, item string, params *DeleteScheduleItemParams) (result ChangedSchedule, err error)
	DeleteWedding(ctx context.Context, id string, params *DeleteWeddingParams) error
	DiscardDeadLetter(ctx context.Context, seq uint64, params *DiscardDeadLetterParams) error
	DisconnectUser(ctx context.Context, user string, params *DisconnectUserParams) (result Disconnected, err error)
	DismissConflict(ctx context.Context, id string, fact string, params *DismissConflictParams) error
	Drain(ctx context.Context, params *DrainParams) error
	EndPortalVisits(ctx context.Context, body EndPortalInputBody, params *EndPortalVisitsParams) (result EndedPortal, err error)
	EraseAgency(ctx context.Context, id string, body EraseAgencyInputBody, params *EraseAgencyParams) (result AgencyData, err error)
	ErasePerson(ctx context.Context, body ErasePersonInputBody, params *ErasePersonParams) (result ErasedWedding, err error)
	EraseWedding(ctx context.Context, id string, body EraseInputBody, params *EraseWeddingParams) (result ErasedWedding, err error)
	EventProgress(ctx context.Context, id string, params *EventProgressParams) (result EventProgress, err error)
	EventType(ctx context.Context, name string, params *EventTypeParams) (result EventType, err error)
	EventTypes(ctx context.Context, params *EventTypesParams) (result PageType, err error)
	ExportAgency(ctx context.Context, id string, params *ExportAgencyParams) (result AgencyData, err error)
	ExportPerson(ctx context.Context, body ExportPersonInputBody, params *ExportPersonParams) (result DataOf, err error)
	ExportWedding(ctx context.Context, id string, params *ExportWeddingParams) (result DataOf, err error)
	ExportWeddings(ctx context.Context, params *ExportWeddingsParams) (result io.ReadCloser, err error)
	FindAudit(ctx context.Context, params *FindAuditParams) (result PageAuditRow, err error)
	FindDeliveries(ctx context.Context, params *FindDeliveriesParams) (result PageDeliveryRow, err error)
	FindWaiting(ctx context.Context, params *FindWaitingParams) (result PageWaitingDelivery, err error)
	GetAgency(ctx context.Context, id string, params *GetAgencyParams) (result Agency, err error)
	GetAttention(ctx context.Context, params *GetAttentionParams) (result Attention, err error)
	GetChannelConfig(ctx context.Context, id string, params *GetChannelConfigParams) (result Mapping, err error)
	GetClientProfileSync(ctx context.Context, id string, syncID string, params *GetClientProfileSyncParams) (result ProfileSync, err error)
	GetContact(ctx context.Context, id string, params *GetContactParams) (result Contact, err error)
	GetCoupleAddresses(ctx context.Context, id string, params *GetCoupleAddressesParams) (result CoupleAddresses, err error)
	GetDeadLetter(ctx context.Context, seq uint64, params *GetDeadLetterParams) (result BuriedLetter, err error)
	GetDelivery(ctx context.Context, id string, params *GetDeliveryParams) (result Traced, err error)
	GetDraft(ctx context.Context, id string, params *GetDraftParams) (result WeddingDraftView, err error)
	GetIntegration(ctx context.Context, id string, params *GetIntegrationParams) (result Integration, err error)
	GetKey(ctx context.Context, id string, params *GetKeyParams) (result Key, err error)
	GetMapping(ctx context.Context, id string, params *GetMappingParams) (result Mapping, err error)
	GetParticipant(ctx context.Context, id string, participant string, params *GetParticipantParams) (result Participant, err error)
	GetParticipants(ctx context.Context, id string, params *GetParticipantsParams) (result PageParticipant, err error)
	GetPreflight(ctx context.Context, params *GetPreflightParams) (result Preflight, err error)
	GetRecipients(ctx context.Context, id string, params *GetRecipientsParams) (result Recipients, err error)
	GetRemarks(ctx context.Context, id string, params *GetRemarksParams) (result PageListedRemark, err error)
	GetSchedule(ctx context.Context, id string, params *GetScheduleParams) (result Schedule, err error)
	GetScheduleItem(ctx context.Context, id string, item string, params *GetScheduleItemParams) (result Item, err error)
	GetSettings(ctx context.Context, params *GetSettingsParams) (result Setup, err error)
	GetTwins(ctx context.Context, id string, params *GetTwinsParams) (result PageTwin, err error)
	GetWedding(ctx context.Context, id string, params *GetWeddingParams) (result Wedding, err error)
	GetWeddingHistory(ctx context.Context, id string, params *GetWeddingHistoryParams) (result PageChangedFact, err error)
	GiveUpDelivery(ctx context.Context, id string, params *GiveUpDeliveryParams) error
	GoProfile(ctx context.Context, name string, params *GoProfileParams) (result io.ReadCloser, err error)
	History(ctx context.Context, name string, params *HistoryParams) (result History, err error)
	ImportContacts(ctx context.Context, body ContactImport, params *ImportContactsParams) (result ContactImportReport, err error)
	ImportWeddings(ctx context.Context, body Import, params *ImportWeddingsParams) (result ImportReport, err error)
	Incidents(ctx context.Context, params *IncidentsParams) (result PageIncident, err error)
	IntegrationHealth(ctx context.Context, id string, params *IntegrationHealthParams) (result Health, err error)
	IntegrationsHealth(ctx context.Context, params *IntegrationsHealthParams) (result PageHealth, err error)
	InvitePerson(ctx context.Context, body Invitee, params *InvitePersonParams) (result InvitedPerson, err error)
	LinkRecord(ctx context.Context, id string, row string, body LinkedRecord, params *LinkRecordParams) error
	ListAgencies(ctx context.Context, params *ListAgenciesParams) (result PageAgency, err error)
	ListChannelConfigs(ctx context.Context, params *ListChannelConfigsParams) (result PageMapping, err error)
	ListContacts(ctx context.Context, params *ListContactsParams) (result ContactPage, err error)
	ListDeadLetters(ctx context.Context, params *ListDeadLettersParams) (result BuriedLetters, err error)
	ListIntegrations(ctx context.Context, params *ListIntegrationsParams) (result PageIntegration, err error)
	ListKeys(ctx context.Context, params *ListKeysParams) (result PageKey, err error)
	ListMappings(ctx context.Context, params *ListMappingsParams) (result PageMapping, err error)
	ListOutboxDifferences(ctx context.Context, params *ListOutboxDifferencesParams) (result PageOutboxDifference, err error)
	ListOutboxRemovals(ctx context.Context, params *ListOutboxRemovalsParams) (result PageOutboxWait, err error)
	ListPeople(ctx context.Context, params *ListPeopleParams) (result PageKey, err error)
	ListScopes(ctx context.Context, params *ListScopesParams) (result PageScopeKind, err error)
	ListUnreviewed(ctx context.Context, params *ListUnreviewedParams) (result Unreviewed, err error)
	Live(ctx context.Context, params *LiveParams) (result LiveReport, err error)
	MasterKey(ctx context.Context, params *MasterKeyParams) (result MasterKeys, err error)
	Members(ctx context.Context, params *MembersParams) (result PageMember, err error)
	MergeWedding(ctx context.Context, id string, body MergeInputBody, params *MergeWeddingParams) error
	NoteTold(ctx context.Context, id string, row string, params *NoteToldParams) error
	PatchAgency(ctx context.Context, id string, body SettingsPatch, params *PatchAgencyParams) (result Agency, err error)
	PatchSchedule(ctx context.Context, id string, body SchedulePatch, params *PatchScheduleParams) (result ChangedSchedule, err error)
	PatchScheduleItem(ctx context.Context, id string, item string, body ItemPatch, params *PatchScheduleItemParams) (result ChangedSchedule, err error)
	PatchSettings(ctx context.Context, body SettingsPatch, params *PatchSettingsParams) (result Setup, err error)
	PatchWedding(ctx context.Context, id string, body WeddingPatch, params *PatchWeddingParams) (result PatchedWedding, err error)
	PauseIntegration(ctx context.Context, id string, body PauseInputBody, params *PauseIntegrationParams) (result Integration, err error)
	Presence(ctx context.Context, name string, params *PresenceParams) (result Presence, err error)
	PreviewDeadLetter(ctx context.Context, seq uint64, body TriedSettings, params *PreviewDeadLetterParams) (result WebhookPreview, err error)
	PreviewIntegration(ctx context.Context, id string, body PreviewedEvent, params *PreviewIntegrationParams) (result Preview, err error)
	PreviewMapping(ctx context.Context, body PreviewMappingInputBody, params *PreviewMappingParams) (result Comparison, err error)
	Problems(ctx context.Context, params *ProblemsParams) (result PageKind, err error)
	Publish(ctx context.Context, name string, body Publication, params *PublishParams) (result Receipt, err error)
	PublishEvents(ctx context.Context, body NewEvents, params *PublishEventsParams) (result PublishResults, err error)
	PublishPreflight(ctx context.Context, params *PublishPreflightParams) (result PublishedPreflight, err error)
	PutChannelConfig(ctx context.Context, id string, body Mapping, params *PutChannelConfigParams) (result Mapping, err error)
	PutCoupleAddresses(ctx context.Context, id string, body CoupleAddresses, params *PutCoupleAddressesParams) (result CoupleAddresses, err error)
	PutDelay(ctx context.Context, id string, body Delay, params *PutDelayParams) (result ChangedSchedule, err error)
	PutDraft(ctx context.Context, id string, body WeddingDraftEdit, params *PutDraftParams) (result WeddingDraftView, err error)
	PutEventType(ctx context.Context, name string, body EventType, params *PutEventTypeParams) (result EventType, err error)
	PutIntegration(ctx context.Context, id string, body Integration, params *PutIntegrationParams) (result Integration, err error)
	PutMapping(ctx context.Context, id string, body Mapping, params *PutMappingParams) (result Mapping, err error)
	PutParticipant(ctx context.Context, id string, participant string, body Participant, params *PutParticipantParams) (result Participant, err error)
	PutRecipientAddress(ctx context.Context, id string, row string, body NewAddress, params *PutRecipientAddressParams) (result Recipient, err error)
	PutScheduleItem(ctx context.Context, id string, item string, body ItemPatch, params *PutScheduleItemParams) (result ChangedSchedule, err error)
	ReadRemarks(ctx context.Context, id string, body RemarkSelection, params *ReadRemarksParams) (result PageListedRemark, err error)
	ReceiveRawMail(ctx context.Context, integrationID string, body []byte, params *ReceiveRawMailParams) (result io.ReadCloser, err error)
	ReceiveWebhook(ctx context.Context, vendor string, integrationID string, body ReceiveWebhookJSONBody, params *ReceiveWebhookParams) (result io.ReadCloser, err error)
	RecentChannels(ctx context.Context, params *RecentChannelsParams) (result PageFoundChannel, err error)
	ReinstateIntegration(ctx context.Context, id string, params *ReinstateIntegrationParams) (result Health, err error)
	RemoveClusterKey(ctx context.Context, id string, params *RemoveClusterKeyParams) (result PageNodeKeys, err error)
	RemoveMember(ctx context.Context, name string, params *RemoveMemberParams) error
	RemovePerson(ctx context.Context, id string, params *RemovePersonParams) error
	ReplayDeadLetter(ctx context.Context, seq uint64, params *ReplayDeadLetterParams) (result Replayed, err error)
	ReplayDeadLetters(ctx context.Context, body ReplayManyInputBody, params *ReplayDeadLettersParams) (result ReplayedMany, err error)
	ResendDelivery(ctx context.Context, id string, params *ResendDeliveryParams) (result Resent, err error)
	ResendIntegration(ctx context.Context, id string, body ResendInputBody, params *ResendIntegrationParams) (result ResendProgress, err error)
	ResetBreaker(ctx context.Context, id string, params *ResetBreakerParams) (result Health, err error)
	ResumeIntegration(ctx context.Context, id string, params *ResumeIntegrationParams) (result Integration, err error)
	RetireSecrets(ctx context.Context, id string, params *RetireSecretsParams) (result Integration, err error)
	ReviewWedding(ctx context.Context, id string, params *ReviewWeddingParams) (result Reviewed, err error)
	ReviewWeddings(ctx context.Context, params *ReviewWeddingsParams) (result Reviewed, err error)
	RevokeKey(ctx context.Context, id string, params *RevokeKeyParams) error
	RotateSecret(ctx context.Context, id string, name string, params *RotateSecretParams) (result MadeSecret, err error)
	SLO(ctx context.Context, params *SLOParams) (result SLOReport, err error)
	SLOSeries(ctx context.Context, params *SLOSeriesParams) (result SLOSeries, err error)
	SetSecrets(ctx context.Context, id string, body SetSecretsJSONBody, params *SetSecretsParams) (result Integration, err error)
	Status(ctx context.Context, params *StatusParams) (result NodeStatus, err error)
	Summary(ctx context.Context, params *SummaryParams) (result Summary, err error)
	SyncClientProfiles(ctx context.Context, id string, body SyncProfilesInputBody, params *SyncClientProfilesParams) (result ProfileSync, err error)
	TestIntegration(ctx context.Context, id string, body TestInputBody, params *TestIntegrationParams) (result Attempt, err error)
	TestMailbox(ctx context.Context, id string, params *TestMailboxParams) (result RoundTrip, err error)
	UndoConflict(ctx context.Context, id string, fact string, params *UndoConflictParams) (result PatchedWedding, err error)
	UnlinkRecord(ctx context.Context, id string, row string, params *UnlinkRecordParams) error
	UseClusterKey(ctx context.Context, id string, params *UseClusterKeyParams) (result PageNodeKeys, err error)
	Vendors(ctx context.Context, params *VendorsParams) (result PageDescription, err error)
	WebhookHandshake(ctx context.Context, vendor string, integrationID string, params *WebhookHandshakeParams) (result io.ReadCloser, err error)
	WeddingsByName(ctx context.Context, params *WeddingsByNameParams) (result WeddingPage, err error)
	WithHeader(name, value string) Operations
	WithdrawDecline(ctx context.Context, id string, row string, params *WithdrawDeclineParams) (result Recipient, err error)
} = Operations{}
