// Registers each page: its URL, its navigation entry, and the tabs or buttons that it adds to other pages.
import { DeleteGroup, Redrive } from './pages/changes/groups.js';
import { ResetOffsets } from './pages/changes/offsets.js';
import { TopicSettings } from './pages/changes/settings.js';
import { AddPartitions, CreateTopic, DeleteTopic } from './pages/changes/topics.js';
import { TrimTopic } from './pages/changes/trim.js';
import { ClientPage } from './pages/clients/client.js';
import { ClientsPage, TopicClients } from './pages/clients/clients.js';
import { ClusterPage } from './pages/cluster/cluster.js';
import { NodePage } from './pages/cluster/node.js';
import { EventsPage } from './pages/events/events.js';
import { GroupPage } from './pages/groups/group.js';
import { GroupsPage, TopicGroups } from './pages/groups/groups.js';
import { TopicRecords } from './pages/records/records.js';
import { SubjectPage } from './pages/schemas/subject.js';
import { SubjectsPage } from './pages/schemas/subjects.js';
import { AclsPage } from './pages/security/acls.js';
import { QuotasPage } from './pages/security/quotas.js';
import { UsersPage } from './pages/security/users.js';
import { PartitionPage } from './pages/topics/partition.js';
import { ProblemPartitionsPage, TopicPage } from './pages/topics/topic.js';
import { TopicsPage } from './pages/topics/topics.js';
import { Operations, html } from './kit.js';

/** The tabs of a topic after "Partitions", at topics/NAME/PATH. Each component gets {topic}. */
const topicTabs = [
  { path: 'records', label: 'Records', component: TopicRecords },
  { path: 'groups', label: 'Groups', component: TopicGroups },
  { path: 'clients', label: 'Clients', component: TopicClients },
  { path: 'settings', label: 'Settings', component: TopicSettings },
];

/** Components at the top right of the list of topics, of a topic (with {topic}), and of a group (with {group, view}). */
const topicsActions = [CreateTopic];
const topicActions = [AddPartitions, TrimTopic, DeleteTopic];
const groupActions = [Redrive, ResetOffsets, DeleteGroup];

const topicPage = (params) =>
  html`<${Operations} topic=${params.topic}><${TopicPage} ...${params} tabs=${topicTabs} actions=${topicActions} /><//>`;
const groupPage = ({ group }) =>
  html`<${Operations} group=${group}><${GroupPage} group=${group} actions=${groupActions} /><//>`;
const ofCluster = (page) => () => html`<${Operations}><${page} /><//>`;

/** The pages by address. Each gets the segments that begin with a colon as properties. */
export const routes = {
  '': ClusterPage,
  'nodes/:node': NodePage,
  'nodes/:node/:tab': NodePage,
  topics: () => html`<${TopicsPage} actions=${topicsActions} />`,
  'topics/:topic': topicPage,
  'topics/:topic/:tab': topicPage,
  'topics/:topic/partitions/:partition': PartitionPage,
  partitions: ProblemPartitionsPage,
  groups: GroupsPage,
  'groups/:group': groupPage,
  clients: ClientsPage,
  'clients/:client': ClientPage,
  schemas: SubjectsPage,
  'schemas/:subject': SubjectPage,
  'schemas/:subject/:tab': SubjectPage,
  events: EventsPage,
  users: ofCluster(UsersPage),
  acls: ofCluster(AclsPage),
  quotas: ofCluster(QuotasPage),
};

/**
 * The navigation entries. `icon` is a name in components/icon.js. An entry is also highlighted at the paths in `also`.
 */
export const navigation = [
  { path: '', label: 'Cluster', icon: 'cluster', also: ['nodes', 'partitions'] },
  { path: 'topics', label: 'Topics', icon: 'topics' },
  { path: 'groups', label: 'Groups', icon: 'groups' },
  { path: 'clients', label: 'Clients', icon: 'clients' },
  { path: 'schemas', label: 'Schemas', icon: 'code' },
  { path: 'events', label: 'Events', icon: 'events' },
  { path: 'users', label: 'Users', icon: 'user' },
  { path: 'acls', label: 'ACLs', icon: 'lock' },
  { path: 'quotas', label: 'Quotas', icon: 'gauge' },
];
