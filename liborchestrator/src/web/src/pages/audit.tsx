// What was done and by whom, the newest first.
import { useState } from 'preact/hooks';
import type { Listing } from '../address.ts';
import type { AuditLine } from '../api_types.ts';
import { csv } from '../csv.ts';
import { go } from '../navigation.ts';
import { fieldsOf } from '../parts/action_form.tsx';
import { Empty, entriesPerPage, Heading, Loaded, Pager, Time } from '../parts/page_parts.tsx';
import { Table } from '../parts/table.tsx';
import { useResource } from '../resource.ts';
import { ask, messageOf } from '../server.ts';
import { count, dayAndClock, nameOf, zone } from '../text.ts';

type Filter = Listing['filter'];

const mostExported = 10_000;
const formats = {
  csv: (lines: AuditLine[]) =>
    csv([
      ['time (UTC)', 'type', 'instance', 'message', 'actor', 'cluster'],
      ...lines.map((line) => [line.AuditTimestamp, line.AuditType, nameOf(line.AuditInstanceKey), line.Message, line.Actor, line.ClusterAlias || line.ClusterName]),
    ]),
  json: (lines: AuditLine[]) => JSON.stringify(lines, null, 2),
};

const addressOf = (filter: Filter, page: number): string => `audit/${page}?${new URLSearchParams(Object.entries(filter).filter(([, value]) => value)).toString()}`;

// Addresses have seconds since 1970, so that a link means the same in every time zone; fields have the local time.
// "Until" includes its minute, so the address has the start of the next one.
const minute = 60;
const toSeconds = (local = '', later = 0): string => local && String(Date.parse(local) / 1000 + later);
const toLocal = (seconds = '', later = 0): string => (/^\d{1,10}$/.test(seconds) ? dayAndClock(new Date((Number(seconds) - later) * 1000).toISOString()).slice(0, 16) : '');

function Filters({ filter }: { filter: Filter }) {
  return (
    <form
      class="action filters"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        const fields = fieldsOf(event.currentTarget);
        go(addressOf({ ...fields, since: toSeconds(fields['since']), until: toSeconds(fields['until'], minute) }, 0));
      }}
    >
      <label>
        Text
        <input id="search" name="text" placeholder="In any column" defaultValue={filter['text'] ?? ''} />
      </label>
      <label>
        Who
        <input name="actor" defaultValue={filter['actor'] ?? ''} />
      </label>
      <label>
        Cluster
        <input name="cluster" placeholder="Alias or name" defaultValue={filter['cluster'] ?? ''} />
      </label>
      <label>
        Instance
        <input name="instance" placeholder="host:port" defaultValue={filter['instance'] ?? ''} />
      </label>
      <label>
        From ({zone(new Date())})
        <input name="since" type="datetime-local" defaultValue={toLocal(filter['since'])} />
      </label>
      <label>
        Until ({zone(new Date())})
        <input name="until" type="datetime-local" defaultValue={toLocal(filter['until'], minute)} />
      </label>
      <button type="submit">Filter</button>
    </form>
  );
}

function Export({ filter }: { filter: Filter }) {
  const [note, setNote] = useState('');
  const save = async (format: keyof typeof formats) => {
    const lines = await ask('/audit', { ...filter, size: mostExported });
    const link = Object.assign(document.createElement('a'), { download: `audit.${format}`, href: URL.createObjectURL(new Blob([formats[format](lines)])) });
    link.click();
    URL.revokeObjectURL(link.href);
    return `${lines.length === mostExported ? 'Only the newest ' : ''}${count(lines.length, 'line')} exported`;
  };
  return (
    <div class="toolbar">
      <span class="quiet" role="status">{note}</span>
      {(['csv', 'json'] as const).map((format) => (
        <button key={format} type="button" class="secondary" onClick={() => void save(format).catch(messageOf).then(setNote)}>Export {format.toUpperCase()}</button>
      ))}
    </div>
  );
}

export function AuditPage({ listing: { page, filter } }: { listing: Listing }) {
  const lines = useResource('/audit', { ...filter, page });
  const isAll = page === 0 && Object.keys(filter).length === 0;
  return (
    <>
      <Heading title="Audit">
        <Export filter={filter} />
      </Heading>
      <Filters key={addressOf(filter, 0)} filter={filter} />
      <Loaded from={lines}>
        {(all) => (
          <>
            {all.length === 0 ? (
              <Empty>{isAll ? 'There are no lines. The server keeps them only with AuditToBackendDB.' : 'There are no such lines.'}</Empty>
            ) : (
              <Table
                rows={all}
                keyOf={(line) => line.AuditId}
                columns={{
                  Time: (line) => <Time at={line.AuditTimestamp} />,
                  Who: (line) => line.Actor || <span class="quiet">unknown</span>,
                  What: (line) => line.AuditType,
                  Cluster: (line) => line.ClusterAlias || line.ClusterName,
                  Instance: (line) => nameOf(line.AuditInstanceKey) && <span class="host">{nameOf(line.AuditInstanceKey)}</span>,
                  Message: (line) => line.Message,
                }}
              />
            )}
            <Pager page={page} isLast={all.length < entriesPerPage} address={(to) => addressOf(filter, to)} />
          </>
        )}
      </Loaded>
    </>
  );
}
