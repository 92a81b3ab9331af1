power: { automation: automatic, sleepWindowMs: 600000 }
