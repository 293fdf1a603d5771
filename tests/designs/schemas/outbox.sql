CREATE TABLE outbox (
  id bigserial PRIMARY KEY, event_id uuid NOT NULL UNIQUE, type text NOT NULL,
  payload json NOT NULL, -- jsonb rejects an escaped NUL
  created_at timestamptz NOT NULL DEFAULT now(), published_at timestamptz);
